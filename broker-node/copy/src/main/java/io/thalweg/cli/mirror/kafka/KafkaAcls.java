package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * Translates Kafka's ACLs so that nobody may do more than in Kafka. An allow ACL without an equivalent is omitted. A
 * deny ACL without an equivalent becomes a broader one, unless it concerns something that Thalweg does not have. Pure.
 *
 * <pre>
 * allow User:app from 10.0.0.1   omitted
 * deny  User:app from 10.0.0.1   deny app, from every host
 * deny  User:CN=app,O=Shop       deny that name and app, because a certificate's user is its common name
 * deny  Group:interns            deny *, because the members are unknown
 * </pre>
 *
 * <p>The ACLs of a subject and of {@code ANONYMOUS} are copied unchanged if clients of the target can have that name.
 */
final class KafkaAcls {
    static final String ANONYMOUS = "ANONYMOUS";

    private static final String USER = "User:";
    private static final String ANY_HOST = "*";
    private static final String CLUSTER_NAME = "kafka-cluster";

    private final Set<String> matchable;
    private final Set<AccessRule> rules = new LinkedHashSet<>();
    private final List<String> notes = new ArrayList<>();

    /** @param matchable those of the {@link #settingDependentUsers} that can match a client of the target */
    KafkaAcls(Collection<AclBinding> acls, Set<String> matchable) {
        this.matchable = matchable;
        acls.stream().sorted(Comparator.comparing(KafkaAcls::text)).forEach(this::translate);
    }

    /** The users whose ACLs have an equivalent only with certain settings of the target. */
    static List<String> settingDependentUsers(Collection<AclBinding> acls) {
        return acls.stream()
                .map(acl -> acl.entry().principal())
                .filter(principal -> principal.startsWith(USER))
                .map(KafkaAcls::user)
                .distinct()
                .filter(user -> user.equals(ANONYMOUS) || !commonNames(user).isEmpty())
                .toList();
    }

    List<AccessRule> rules(Permission permission) {
        return rules.stream().filter(rule -> rule.permission() == permission).toList();
    }

    /** One for each ACL that was omitted or broadened. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    private void translate(AclBinding acl) {
        boolean allows = acl.entry().permissionType() == AclPermissionType.ALLOW;
        if (acl.isUnknown() && !allows) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "ACL_NOT_SUPPORTED",
                    "no ACL was copied, because this version does not understand " + text(acl),
                    "create the ACLs with `thalweg acl`, and omit --with-access");
        }
        Optional<Resource> resource = resource(acl.pattern());
        Optional<Operation> operation = constant(Operation.values(), acl.entry().operation())
                .filter(known -> resource.isPresent() && has(resource.get().type(), known));
        String principal = acl.entry().principal();
        if (resource.isEmpty() || operation.isEmpty()) {
            omit(acl, "Thalweg has no such resource or operation");
        } else if (allows && principal.equals(USER + ANONYMOUS) && !matchable.contains(ANONYMOUS)) {
            omit(acl, "no Kafka listener of the target has allow.anonymous = true");
        } else if (principal.equals(USER + "admin")) {
            omit(acl, "the name admin is reserved for the admin secret");
        } else if (allows) {
            allow(acl, operation.get(), resource.get());
        } else {
            deny(acl, operation.get(), resource.get());
        }
    }

    private void allow(AclBinding acl, Operation operation, Resource resource) {
        String principal = acl.entry().principal();
        if (!acl.entry().host().equals(ANY_HOST)) {
            omit(acl, "Thalweg has no ACLs by host");
        } else if (!principal.startsWith(USER)) {
            omit(acl, "Thalweg has no principals other than users");
        } else if (!commonNames(user(principal)).isEmpty() && !matchable.contains(user(principal))) {
            omit(
                    acl,
                    "the user of a certificate is its common name, which other certificates may share; to keep the"
                            + " whole subject, set tls.user = dn in the target");
        } else {
            rules.add(AccessRule.allow(user(principal), operation, resource));
        }
    }

    private void deny(AclBinding acl, Operation operation, Resource resource) {
        String principal = acl.entry().principal();
        List<String> users = new ArrayList<>();
        if (principal.startsWith(USER)) {
            users.add(user(principal));
            if (!matchable.contains(user(principal))) {
                users.addAll(commonNames(user(principal)));
            }
        } else {
            users.add(AccessRule.ANY_USER);
        }
        users.forEach(user -> rules.add(AccessRule.deny(user, operation, resource)));
        if (users.size() > 1
                || !principal.startsWith(USER)
                || !acl.entry().host().equals(ANY_HOST)) {
            String last = users.get(users.size() - 1);
            notes.add("broadened: " + text(acl) + " has no equivalent, and denies "
                    + (last.equals(AccessRule.ANY_USER) ? "every user" : "user " + Words.printable(last))
                    + " from every host");
        }
    }

    private void omit(AclBinding acl, String why) {
        notes.add("not copied: " + text(acl) + ": " + why);
    }

    private static String user(String principal) {
        return principal.substring(USER.length());
    }

    /** Empty unless the name is the distinguished name of a certificate. */
    private static List<String> commonNames(String user) {
        try {
            List<String> names = new ArrayList<>();
            for (var part : new LdapName(user).getRdns()) {
                var common = part.toAttributes().get("CN");
                if (common != null) {
                    names.add(String.valueOf(common.get()));
                }
            }
            return names;
        } catch (NamingException | IllegalArgumentException e) {
            return List.of();
        }
    }

    /** Empty if the pattern can match nothing that Thalweg has. */
    private static Optional<Resource> resource(ResourcePattern kafka) {
        Optional<ResourceType> type = constant(ResourceType.values(), kafka.resourceType());
        Optional<PatternType> pattern = constant(PatternType.values(), kafka.patternType());
        if (type.isEmpty() || pattern.isEmpty()) {
            return Optional.empty();
        }
        String name = kafka.name();
        boolean prefixed = pattern.get() == PatternType.PREFIXED;
        if (type.get() == ResourceType.CLUSTER) {
            boolean matches =
                    prefixed ? CLUSTER_NAME.startsWith(name) : name.equals(CLUSTER_NAME) || name.equals(Resource.ANY);
            return matches ? Optional.of(Resource.cluster()) : Optional.empty();
        }
        // As a prefix, '*' is an ordinary character, with which no topic name begins.
        if (prefixed && name.equals(Resource.ANY) && type.get() == ResourceType.TOPIC) {
            return Optional.empty();
        }
        return Optional.of(new Resource(type.get(), pattern.get(), name))
                .filter(resource -> resource.whyUnmatchable().isEmpty());
    }

    private static boolean has(ResourceType type, Operation operation) {
        return switch (operation) {
            case ALL, DESCRIBE -> true;
            case READ, DELETE -> type == ResourceType.TOPIC || type == ResourceType.GROUP;
            case WRITE -> type == ResourceType.TOPIC || type == ResourceType.TRANSACTIONAL_ID;
            case CREATE, ALTER -> type == ResourceType.TOPIC || type == ResourceType.CLUSTER;
            case DESCRIBE_CONFIGS, ALTER_CONFIGS -> type != ResourceType.TRANSACTIONAL_ID;
            case IDEMPOTENT_WRITE -> type == ResourceType.CLUSTER;
        };
    }

    /** The constants have the same names in both systems. */
    private static <E extends Enum<E>> Optional<E> constant(E[] ours, Enum<?> kafka) {
        return Arrays.stream(ours)
                .filter(constant -> constant.name().equals(kafka.name()))
                .findFirst();
    }

    private static String text(AclBinding acl) {
        boolean prefixed = acl.pattern().patternType().name().equals(PatternType.PREFIXED.name());
        return Words.printable("the ACL `" + lower(acl.entry().permissionType()) + " "
                + acl.entry().principal() + " " + lower(acl.entry().operation()) + " "
                + lower(acl.pattern().resourceType()) + (prefixed ? " prefix:" : ":")
                + acl.pattern().name()
                + (acl.entry().host().equals(ANY_HOST)
                        ? ""
                        : " from " + acl.entry().host()) + "`");
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
