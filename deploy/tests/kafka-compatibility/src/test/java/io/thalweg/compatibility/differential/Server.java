package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** One broker with ID 1 that requires SASL and enforces ACLs. */
abstract class Server implements AutoCloseable {
    /** A super user. */
    static final String ADMIN = "admin";

    /** A user who has only the ACLs that a scenario creates. */
    static final String GUEST = "guest";

    /** Stands for a connection that has not authenticated yet. */
    static final String NOBODY = "nobody";

    static final String GUEST_PASSWORD = "correct-horse-battery";

    private static final int SCRAM_ITERATIONS = 4096;

    abstract Socket openSocket() throws IOException;

    abstract String adminPassword();

    /** Returns when every acknowledged metadata change is in effect. */
    abstract void awaitMetadata();

    @Override
    public abstract void close();

    final Connection connect(String user) {
        Connection connection;
        try {
            connection = new Connection(openSocket());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!user.equals(NOBODY)) {
            String token = "\0" + user + "\0" + (user.equals(ADMIN) ? adminPassword() : GUEST_PASSWORD);
            connection.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1, SaslHandshakeResponseData.class);
            var login = new SaslAuthenticateRequestData().setAuthBytes(token.getBytes(StandardCharsets.UTF_8));
            var response = connection.call(login, 2, SaslAuthenticateResponseData.class);
            assertThat(response.errorCode()).as("%s", response).isZero();
        }
        return connection;
    }

    final Map<ApiKeys, Versions> advertisedApis() {
        Map<ApiKeys, Versions> apis = new EnumMap<>(ApiKeys.class);
        try (Connection connection = connect(ADMIN)) {
            connection
                    .call(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                    .apiKeys()
                    .forEach(api ->
                            apis.put(ApiKeys.forId(api.apiKey()), new Versions(api.minVersion(), api.maxVersion())));
        }
        return apis;
    }

    final void createGuest() throws GeneralSecurityException {
        byte[] salt = new byte[32];
        var credential = new ScramCredentialUpsertion()
                .setName(GUEST)
                .setMechanism((byte) 1)
                .setIterations(SCRAM_ITERATIONS)
                .setSalt(salt)
                .setSaltedPassword(new ScramFormatter(ScramMechanism.SCRAM_SHA_256)
                        .saltedPassword(GUEST_PASSWORD, salt, SCRAM_ITERATIONS));
        try (Connection connection = connect(ADMIN)) {
            var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential));
            var response = connection.call(request, 0, AlterUserScramCredentialsResponseData.class);
            assertThat(response.results().get(0).errorCode()).as("%s", response).isZero();
        }
        awaitMetadata();
    }

    /** Some checks accept an ACL on any topic, so an ACL that one scenario leaves would affect the others. */
    final void deleteGuestAcls() {
        var filter = new DeleteAclsFilter()
                .setPrincipalFilter("User:" + GUEST)
                .setResourceTypeFilter(ResourceType.ANY.code())
                .setResourceNameFilter(null)
                .setPatternTypeFilter(PatternType.ANY.code())
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
        try (Connection connection = connect(ADMIN)) {
            var request = new DeleteAclsRequestData().setFilters(List.of(filter));
            var response = connection.call(request, 3, DeleteAclsResponseData.class);
            assertThat(response.filterResults().get(0).errorCode())
                    .as("%s", response)
                    .isZero();
        }
        awaitMetadata();
    }
}
