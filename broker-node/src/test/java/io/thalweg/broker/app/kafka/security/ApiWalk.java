package io.thalweg.broker.app.kafka.security;

import static org.apache.kafka.common.protocol.Errors.CLUSTER_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.kafka.RawKafka;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Asks every version of every advertised API as somebody who may do nothing. An API without a row fails. */
final class ApiWalk {

    /** A topic with records, a group with offsets and a user with a rule have this name. */
    static final String SECRET = "hidden";

    private static final String ABSENT = "absent";
    private static final Pattern ERROR_CODE = Pattern.compile("[eE]rrorCode=(-?[1-9]\\d*)");
    private static final Set<ApiKeys> BEFORE_LOGIN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private ApiWalk() {}

    /** What a known user without any rule is answered. */
    private static Set<Errors> rowOf(ApiKeys api) {
        return switch (api) {
            case INIT_PRODUCER_ID, DESCRIBE_CLUSTER, LIST_GROUPS, LIST_TRANSACTIONS -> Set.of();
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN, TXN_OFFSET_COMMIT, DESCRIBE_TRANSACTIONS ->
                Set.of(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            case PRODUCE,
                    FETCH,
                    LIST_OFFSETS,
                    METADATA,
                    OFFSET_FOR_LEADER_EPOCH,
                    DESCRIBE_PRODUCERS,
                    CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    DELETE_RECORDS,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS -> Set.of(TOPIC_AUTHORIZATION_FAILED);
            case FIND_COORDINATOR,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE,
                    DESCRIBE_GROUPS,
                    DELETE_GROUPS,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE -> Set.of(GROUP_AUTHORIZATION_FAILED);
            case SHARE_GROUP_HEARTBEAT,
                    SHARE_GROUP_DESCRIBE,
                    SHARE_FETCH,
                    SHARE_ACKNOWLEDGE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS -> Set.of(GROUP_AUTHORIZATION_FAILED);
            case DESCRIBE_LOG_DIRS,
                    DESCRIBE_QUORUM,
                    LIST_CONFIG_RESOURCES,
                    LIST_PARTITION_REASSIGNMENTS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    ELECT_LEADERS,
                    WRITE_TXN_MARKERS,
                    DESCRIBE_ACLS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ALTER_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_CLIENT_QUOTAS,
                    ALTER_CLIENT_QUOTAS -> Set.of(CLUSTER_AUTHORIZATION_FAILED);
            default -> throw new AssertionError("Say here what " + api + " answers to a user without rights.");
        };
    }

    /**
     * @param connect for each API, since an anonymous connection does not last long
     * @param secretId of the topic {@link #SECRET}
     */
    static void assertRefused(Callable<RawKafka> connect, Uuid secretId, boolean anonymous) throws Exception {
        ApiVersionsResponseData advertised;
        try (RawKafka raw = connect.call()) {
            advertised = raw.ask(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class);
        }
        List<String> faults = new ArrayList<>();
        for (var range : advertised.apiKeys()) {
            ApiKeys api = ApiKeys.forId(range.apiKey());
            if (!BEFORE_LOGIN.contains(api)) {
                try (RawKafka raw = connect.call()) {
                    IntStream.rangeClosed(Math.max(range.minVersion(), api.oldestVersion()), range.maxVersion())
                            .forEach(version -> check(raw, api, (short) version, secretId, anonymous, faults));
                } catch (UncheckedIOException e) {
                    faults.add(api + " ended the connection");
                }
            }
        }
        assertThat(faults).as(anonymous ? "anonymous" : "without rights").isEmpty();
    }

    private static void check(
            RawKafka raw, ApiKeys api, short version, Uuid id, boolean anonymous, List<String> faults) {
        String ofSecret = ask(raw, new RequestsAbout(SECRET, id, version).of(api), version);
        String ofAbsent = ask(raw, new RequestsAbout(ABSENT, id, version).of(api), version);
        if (!errors(ofSecret).equals(expected(api, version, anonymous))) {
            faults.add(api + " " + version + " has the errors " + errors(ofSecret));
        }
        // Then it has no name but those of the request, no record, and does not tell what exists.
        if (api != ApiKeys.INIT_PRODUCER_ID && !ofSecret.replace(SECRET, ABSENT).equals(ofAbsent)) {
            faults.add(api + " " + version + " tells " + ofSecret + " from " + ofAbsent);
        }
    }

    private static Set<Errors> expected(ApiKeys api, int version, boolean anonymous) {
        Set<Errors> row = rowOf(api);
        if (api == ApiKeys.DESCRIBE_LOG_DIRS && version < 3) {
            // It has no field for the error; clients take an empty list for it.
            return Set.of();
        }
        return anonymous && row.isEmpty() ? Set.of(CLUSTER_AUTHORIZATION_FAILED) : row;
    }

    /** The answer as text. */
    static String ask(RawKafka raw, ApiMessage request, int version) {
        return raw.ask(
                        request,
                        version,
                        ApiKeys.forId(request.apiKey())
                                .messageType
                                .newResponse()
                                .getClass())
                .toString();
    }

    /** Those of all parts of an answer. */
    static Set<Errors> errors(String answer) {
        return ERROR_CODE
                .matcher(answer)
                .results()
                .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
                .collect(Collectors.toSet());
    }
}
