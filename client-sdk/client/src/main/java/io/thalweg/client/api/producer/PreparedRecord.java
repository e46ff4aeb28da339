package io.thalweg.client.api.producer;

/** A serialized record that is not sent yet. Only the library's producers create instances. */
public interface PreparedRecord {
    String topic();
}
