package io.thalweg.cli.terminal;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.rule.Operation;
import java.util.Arrays;
import java.util.Map;

/** The remedies of the client library are for programmers; these name the option or the command. */
final class Remedies {
    private Remedies() {}

    static String of(ThalwegException failure) {
        String cause = failure.details().getOrDefault("cause", "");
        return switch (failure.reason()) {
            // Whoever waited in vain does not know for whom; the check does, also where no metadata leader answers.
            case TIMED_OUT -> failure.remedy() + "; run `thalweg cluster health` for details";
            case UNREACHABLE ->
                failure.remedy() + "; addresses come from the options, THALWEG_BOOTSTRAP or the profile";
            case INVALID_CONFIG ->
                cause.equals("wrong_protocol") ? "specify a broker's client port with --bootstrap" : failure.remedy();
            case OFFSET_NOT_YET_AVAILABLE ->
                cause.equals("OBJECT_STORAGE")
                        ? "check the bucket with `thalweg cluster tiering status`;"
                                + " see docs/operations/tiering.md#outages"
                        : failure.remedy();
            case OFFSET_OUT_OF_RANGE ->
                failure.details().containsKey("completeFrom")
                        ? "see docs/keys.md#deleted-records"
                        : failure.details().containsKey("expiredEnd") ? expiry(failure) : failure.remedy();
            case UNAUTHENTICATED -> credential(cause);
            case TLS_FAILED -> tls(cause, failure.remedy());
            case BROKER_NOT_SECURED -> "do not skip a TLS mode; `thalweg access status` shows the next one";
            case FORBIDDEN -> rule(failure.details());
            case USER_NOT_FOUND -> "run `thalweg user list` to see the users, or `thalweg user create` to create one";
            case WRONG_GROUP_TYPE -> "use `thalweg queue` for a queue, and `thalweg group` for a consumer group";
            case KEY_CONFLICT ->
                "read the key again with `thalweg get TOPIC KEY -o json`, and give its version to --if-last;"
                        + " for an absent key, use --if-absent";
            case KEY_INDEX_BUILDING ->
                "retry later, or with a longer --timeout; `thalweg cluster health` shows the progress";
            case KEY_INDEX_UNUSABLE ->
                "see docs/keys.md#index-an-existing-topic; `thalweg consume TOPIC --key KEY` needs no index";
            default -> failure.remedy();
        };
    }

    /** For a group, the library's remedy has the command. */
    private static String expiry(ThalwegException failure) {
        Map<String, String> details = failure.details();
        String topic = details.get("topic");
        String partition = details.get("partition");
        long end = Long.parseLong(details.getOrDefault("expiredEnd", ""));
        String advice = failure.remedy();
        int reset = advice.indexOf("`thalweg group reset ");
        return "to continue without offsets %s to %s of %s-%s, "
                        .formatted(details.get("expiredFrom"), end - 1, topic, partition)
                + (reset < 0
                        ? "run `thalweg consume %s --partition %s --from %s`".formatted(topic, partition, end)
                        : "stop the group's members, and run " + advice.substring(reset, advice.lastIndexOf('`') + 1));
    }

    private static String credential(String cause) {
        return switch (cause) {
            case "missing" -> "specify --profile, --token-file, --user, or --tls-certificate with --tls-key";
            case "expired" ->
                "run `thalweg login --user NAME` or `thalweg login --sso` again, or get a new token or certificate";
            default ->
                "check the token or password, and that it is for this cluster; a super user can"
                        + " check whether it is still valid with `thalweg token list` and `thalweg user list`";
        };
    }

    private static String tls(String cause, String otherwise) {
        return switch (cause) {
            case "tls_required", "credential_needs_tls" ->
                "specify --profile, or --tls-ca FILE (--tls for a public CA); for"
                        + " a local cluster, `thalweg local status` shows the profile";
            case "tls_not_offered" ->
                "check the address; for a cluster without TLS, use --profile none and no TLS options";
            case "unknown_authority" -> "specify the CA that signed the brokers' certificates with --tls-ca FILE";
            case "certificate_refused" -> "run `thalweg cert check FILE --client --ca FILE` for details";
            default -> otherwise;
        };
    }

    private static String rule(Map<String, String> details) {
        String user = details.getOrDefault("user", "");
        String operation = details.getOrDefault("operation", "");
        String resource = details.getOrDefault("resource", "");
        boolean ofRule = Arrays.stream(Operation.values()).map(Words::of).anyMatch(operation.replace('_', '-')::equals);
        if (user.isEmpty() || !resource.matches("cluster|(topic|group|transactional-id):.+") || !ofRule) {
            return "check your credential with `thalweg whoami`, log in with"
                    + " a password using --user NAME, or ask a super user";
        }
        return "a super user can find the cause with `thalweg acl test"
                + " %s %s %s`, and add ACLs with `thalweg acl allow`"
                        .formatted(Words.quoted(user), operation, Words.quoted(resource))
                + (user.startsWith("sso:") ? "; both take --role, and `thalweg whoami` shows your roles" : "");
    }
}
