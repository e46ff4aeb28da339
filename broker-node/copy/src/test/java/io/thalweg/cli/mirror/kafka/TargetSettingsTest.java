package io.thalweg.cli.mirror.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class TargetSettingsTest {
    @Test
    void shouldOmitASettingThatTheTargetRejects() {
        var rejection = ThalwegException.of(ErrorReason.INVALID_CONFIG, "not supported");
        Admin target = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) -> CompletableFuture.failedFuture(rejection));
        List<String> notes = new ArrayList<>();
        var settings = new TargetSettings(target, TargetOptions.NONE, false, notes::add);

        var chosen =
                settings.choose("t", new KafkaSettings(Map.of(), Map.of("remote.storage.enable", "true"), Map.of()));
        settings.report();

        assertThat(chosen).isEmpty();
        assertThat(notes).singleElement().asString().contains("remote.storage.enable=true is not copied");
    }
}
