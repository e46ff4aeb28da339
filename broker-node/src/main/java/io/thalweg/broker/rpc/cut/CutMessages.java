package io.thalweg.broker.rpc.cut;

import com.google.protobuf.ByteString;
import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.CutTransaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts the values of cuts. Topic ids must be valid. Pure. */
final class CutMessages {
    private CutMessages() {}

    static TopicId topic(ByteString id) {
        return TopicId.fromBytes(id.toByteArray());
    }

    static Set<TopicId> topics(List<ByteString> ids) {
        return ids.stream().map(CutMessages::topic).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    static ByteString bytes(TopicId id) {
        return ByteString.copyFrom(id.toBytes());
    }

    static CutTransaction transaction(Owner owner) {
        return CutTransaction.newBuilder()
                .setProducerId(owner.producerId())
                .setNumber(owner.number())
                .build();
    }

    static Owner owner(CutTransaction transaction) {
        return new Owner(transaction.getProducerId(), transaction.getNumber());
    }
}
