package io.thalweg.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.fuzzing.Allocation;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.message.FetchRequestData;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchPartition;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchTopic;
import thalweg.shaded.kafka.common.message.JoinGroupRequestData;
import thalweg.shaded.kafka.common.message.MetadataRequestData;
import thalweg.shaded.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.MessageUtil;

/** Any bytes as a request of any API: refused, or read within a bound of memory. An input is key, version, body. */
final class RequestFuzzTest implements FuzzRules {

    /** The library loads the classes of a message when it first reads one. */
    private static final long MOST_ALLOCATED = 16 << 20;

    @Override
    public List<byte[]> seeds() {
        FetchTopic topic = new FetchTopic().setPartitions(List.of(new FetchPartition().setFetchOffset(7)));
        return List.of(
                input(new FetchRequestData().setTopics(List.of(topic)), 17),
                input(new FetchRequestData().setTopics(List.of(topic)), 11),
                input(metadata(2), 12),
                input(new ProduceRequestData(), 7),
                input(new JoinGroupRequestData().setGroupId("billing"), 9));
    }

    private static MetadataRequestData metadata(int topics) {
        return new MetadataRequestData()
                .setTopics(Collections.nCopies(topics, new MetadataRequestTopic().setName("t")));
    }

    private static byte[] input(ApiMessage request, int version) {
        ByteBuffer body = body(request, version);
        return ByteBuffer.allocate(2 + body.remaining())
                .put((byte) request.apiKey())
                .put((byte) version)
                .put(body)
                .array();
    }

    private static ByteBuffer body(ApiMessage request, int version) {
        return MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
    }

    @Override
    public void feed(byte[] input) throws Exception {
        if (input.length < 2 || !ApiKeys.hasId(input[0])) {
            return;
        }
        RequestReader reader = new RequestReader(ByteBuffer.wrap(input, 2, input.length - 2));
        Allocation.within(MOST_ALLOCATED, () -> {
            try {
                return reader.body(ApiKeys.forId(input[0]), input[1]);
            } catch (RuntimeException refused) {
                return refused;
            }
        });
    }

    @Test
    void shouldRefuseMoreFieldsThanAnyClientSends() {
        RequestReader reader = new RequestReader(body(metadata(RequestReader.MOST_FIELDS), 1));

        assertThatThrownBy(() -> reader.body(ApiKeys.METADATA, (short) 1)).hasMessageContaining("fields");
    }

    @Test
    void shouldReadProduceOfVersionTwo() {
        ByteBuffer withId = body(new ProduceRequestData().setAcks((short) -1).setTimeoutMs(77), 3);

        ApiMessage read = new RequestReader(withId.position(Short.BYTES)).body(ApiKeys.PRODUCE, (short) 2);

        assertThat(((ProduceRequestData) read).timeoutMs()).isEqualTo(77);
    }
}
