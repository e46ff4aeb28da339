package io.thalweg.broker.rpc.admin;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Topic ids by which any broker recognizes the call that created the topic. The first half of an id is random, so that
 * a client can neither choose nor reuse an id. The second half is a hash of the first half and the call's id.
 */
final class CallTopicIds {

    private CallTopicIds() {}

    static TopicId of(UUID call, TopicId random) {
        long high = random.value().getMostSignificantBits();
        long hash =
                ByteBuffer.wrap(HashFunction.SHA_256.hash(call + "/" + high)).getLong();
        // The first two bits are the variant of a UUID.
        return new TopicId(new UUID(high, Long.MIN_VALUE | (hash >>> 2)));
    }

    static boolean createdBy(UUID call, TopicId id) {
        return of(call, id).equals(id);
    }
}
