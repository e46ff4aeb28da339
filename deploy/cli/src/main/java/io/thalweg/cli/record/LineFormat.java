package io.thalweg.cli.record;

import io.thalweg.client.api.producer.ProducerRecord;

/** Makes a record of a line. */
@FunctionalInterface
interface LineFormat {
    /**
     * Reads a line.
     *
     * @throws WrongLine if it is no record
     */
    ProducerRecord<byte[], byte[]> record(byte[] line) throws WrongLine;
}
