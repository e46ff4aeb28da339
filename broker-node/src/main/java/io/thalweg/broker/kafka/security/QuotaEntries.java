package io.thalweg.broker.kafka.security;

import io.thalweg.metadata.model.access.UserNames;
import io.thalweg.proto.v1.UserQuota;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import thalweg.shaded.kafka.common.message.AlterClientQuotasRequestData;
import thalweg.shaded.kafka.common.message.DescribeClientQuotasRequestData;
import thalweg.shaded.kafka.common.message.DescribeClientQuotasResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.quota.ClientQuotaEntity;
import thalweg.shaded.kafka.common.requests.DescribeClientQuotasRequest;

/**
 * Our quotas as Kafka's, and back. Kafka's default user, which has no name, is {@code *}. What has no counterpart
 * throws Kafka's {@code InvalidRequestException}. Pure.
 */
final class QuotaEntries {

    private static final String PRODUCE_RATE = "producer_byte_rate";
    private static final String FETCH_RATE = "consumer_byte_rate";

    private QuotaEntries() {}

    /** Without the limit of connections, for which Kafka has no key. */
    static DescribeClientQuotasResponseData.EntryData of(UserQuota quota) {
        List<DescribeClientQuotasResponseData.ValueData> values = new ArrayList<>();
        addRate(values, PRODUCE_RATE, quota.getProduceBytesPerSecond());
        addRate(values, FETCH_RATE, quota.getFetchBytesPerSecond());
        return new DescribeClientQuotasResponseData.EntryData()
                .setEntity(List.of(new DescribeClientQuotasResponseData.EntityData()
                        .setEntityType(ClientQuotaEntity.USER)
                        .setEntityName(quota.getUser().equals(UserNames.EVERYONE) ? null : quota.getUser())))
                .setValues(values);
    }

    private static void addRate(List<DescribeClientQuotasResponseData.ValueData> values, String key, long rate) {
        if (rate > 0) {
            values.add(
                    new DescribeClientQuotasResponseData.ValueData().setKey(key).setValue((double) rate));
        }
    }

    /** Which users' quotas are asked for. One who asks for those of client ids or addresses finds none. */
    static Predicate<String> filter(DescribeClientQuotasRequestData request) {
        request.components().forEach(QuotaEntries::validate);
        if (request.components().stream().anyMatch(part -> !part.entityType().equals(ClientQuotaEntity.USER))) {
            return user -> false;
        }
        if (request.components().size() > 1) {
            throw invalid("A filter can specify the user only once.");
        }
        return request.components().isEmpty()
                ? user -> !request.strict()
                : filter(request.components().get(0));
    }

    private static void validate(DescribeClientQuotasRequestData.ComponentData part) {
        if (!ClientQuotaEntity.isValidEntityType(part.entityType())) {
            throw Errors.UNSUPPORTED_VERSION.exception("The entity type must be user, client-id or ip.");
        }
        if (part.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_EXACT && part.match() == null) {
            throw invalid("An exact match needs a name.");
        }
    }

    private static Predicate<String> filter(DescribeClientQuotasRequestData.ComponentData part) {
        return switch (part.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                user -> user.equals(part.match()) && !user.equals(UserNames.EVERYONE);
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> UserNames.EVERYONE::equals;
            case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> user -> true;
            default -> throw invalid("Unknown match type " + part.matchType() + ".");
        };
    }

    /** Whose quota the entry is about. */
    static String user(AlterClientQuotasRequestData.EntryData entry) {
        if (entry.entity().size() != 1 || !entry.entity().get(0).entityType().equals(ClientQuotaEntity.USER)) {
            throw invalid("Thalweg has quotas for users only, not for client ids or addresses.");
        }
        String name = entry.entity().get(0).entityName();
        String problem = name == null ? null : UserNames.problem(name);
        if (problem != null) {
            throw invalid(problem);
        }
        return name == null ? UserNames.EVERYONE : name;
    }

    /** The quota with the entry's operations applied. */
    static UserQuota altered(UserQuota before, AlterClientQuotasRequestData.EntryData entry) {
        UserQuota.Builder quota = before.toBuilder();
        if (entry.ops().stream()
                        .map(AlterClientQuotasRequestData.OpData::key)
                        .distinct()
                        .count()
                < entry.ops().size()) {
            throw invalid("An entry can alter each quota only once.");
        }
        for (AlterClientQuotasRequestData.OpData operation : entry.ops()) {
            switch (operation.key()) {
                case PRODUCE_RATE -> quota.setProduceBytesPerSecond(rate(operation));
                case FETCH_RATE -> quota.setFetchBytesPerSecond(rate(operation));
                default ->
                    throw invalid("The only supported Kafka quotas are " + PRODUCE_RATE + " and " + FETCH_RATE + ".");
            }
        }
        return quota.build();
    }

    private static long rate(AlterClientQuotasRequestData.OpData operation) {
        if (operation.remove()) {
            return 0;
        }
        double rate = operation.value();
        if (rate < 1 || rate != Math.rint(rate) || Double.isInfinite(rate)) {
            throw invalid(operation.key() + " must be a whole number of bytes per second, at least 1.");
        }
        return (long) rate;
    }

    private static RuntimeException invalid(String message) {
        return Errors.INVALID_REQUEST.exception(message);
    }
}
