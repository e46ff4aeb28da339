"""Copies a topic in transactions with librdkafka, and aborts every third one. Fails at a fatal error."""
import itertools
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer

bootstrap, source, target = sys.argv[1:]
producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": source})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": source, "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})


def retried(call, *arguments):
    while True:
        try:
            return call(*arguments)
        except KafkaException as e:
            if not e.args[0].retriable():
                raise


def abort():
    retried(producer.abort_transaction)
    for partition in consumer.committed(consumer.assignment()):
        if partition.offset < 0:
            partition.offset = OFFSET_BEGINNING
        consumer.seek(partition)
    print("aborted", flush=True)


def copy(records, commits):
    producer.begin_transaction()
    for record in records:
        producer.produce(target, key=record.value(), value=record.value())
    retried(producer.send_offsets_to_transaction, consumer.position(consumer.assignment()),
            consumer.consumer_group_metadata())
    if commits:
        retried(producer.commit_transaction)
    else:
        producer.flush()
        abort()


retried(producer.init_transactions)
consumer.subscribe([source])
decisions = itertools.cycle([False, True, True])
while True:
    polled = [record for record in consumer.consume(20, 0.1) if not record.error()]
    try:
        if polled:
            copy(polled, next(decisions))
    except KafkaException as e:
        if not e.args[0].txn_requires_abort():
            raise
        abort()
