package io.thalweg.cli.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.SsoRequests;
import io.thalweg.cli.ProfiledProvider;
import io.thalweg.cli.ProviderProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In this module because {@code IdentityProvidersIT} runs commands against the same providers. */
final class DeviceLoginTest {

    @ParameterizedTest
    @EnumSource(names = "COGNITO", mode = EnumSource.Mode.EXCLUDE)
    void shouldWaitForTheDeviceAtEachProvider(ProviderProfile profile) throws Exception {
        try (var at = new ProfiledProvider(profile, 0)) {
            var requests = new SsoRequests(Map.of(), profile == ProviderProfile.GOOGLE ? "CLI_SECRET" : null, 0);
            var login = new DeviceLogin(
                    new IdentityProvider(new SsoClient(at.issuer(), "CLI_ID", List.of(), null, null, requests)));
            List<Long> pauses = new ArrayList<>();

            login.await(pauses::add);

            assertThat(login.url()).hasPath("/confirm");
            assertThat(pauses).containsExactly(5L, 5L, 5L);
        }
    }
}
