package io.thalweg.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShareSettingCatalogueTest {

    @Test
    void shouldGiveUnsetSettingsDefaultsThatLoseNoRecord() {
        assertThat(ShareSettingCatalogue.parse(Map.of()))
                .isEqualTo(new ShareSettings(
                        ShareSettings.EARLIEST,
                        true,
                        30_000,
                        0,
                        null,
                        true,
                        false,
                        100,
                        30_000,
                        false,
                        10_000,
                        true,
                        5_000,
                        45_000,
                        Map.of()));
    }

    @Test
    void shouldRememberWhoSetADeadLetterSettingUntilThatSettingChanges() {
        String topic = ShareSettingCatalogue.DEAD_LETTER_TOPIC;
        String copy = ShareSettingCatalogue.COPY_RECORD;
        var ann = new ShareSettings.Author("ann", Set.of("pay", "a, b"));
        var bob = new ShareSettings.Author("bob", Set.of());
        Map<String, String> byAnn = ShareSettingCatalogue.setBy("ann", ann.roles(), Map.of(topic, "dead"));
        Map<String, String> byBob =
                ShareSettingCatalogue.setBy("bob", bob.roles(), Map.of(copy, "TRUE", "order", "key"));
        Map<String, String> stored = ShareSettingCatalogue.changed(byAnn, byBob, Set.of());
        Map<String, String> disabled =
                ShareSettingCatalogue.setBy("eve", Set.of("pay"), Map.of(topic, "", copy, "false"));

        assertThat(usersAfter(stored, Map.of("order", "none"), Set.of())).isEqualTo(Map.of(topic, ann, copy, bob));
        assertThat(usersAfter(stored, Map.of(copy, "true"), Set.of())).isEqualTo(Map.of(topic, ann));
        assertThat(usersAfter(stored, Map.of(), Set.of(topic))).isEqualTo(Map.of(copy, bob));
        assertThat(usersAfter(stored, ShareSettingCatalogue.setBy("bob", Set.of(), Map.of(topic, "own")), Set.of()))
                .as("the next user does not inherit the roles")
                .isEqualTo(Map.of(topic, bob, copy, bob));
        assertThat(ShareSettingCatalogue.withoutInternal(stored)).containsOnlyKeys(topic, copy, "order");
        assertThat(usersAfter(stored, disabled, Set.of())).isEmpty();
        assertThat(ShareSettingCatalogue.effective(stored).values()).doesNotContain("ann", "bob");
    }

    private static Map<String, ShareSettings.Author> usersAfter(
            Map<String, String> stored, Map<String, String> set, Set<String> unset) {
        return ShareSettingCatalogue.parse(ShareSettingCatalogue.changed(stored, set, unset))
                .deadLetterUsers();
    }

    @Test
    void shouldReadEverySetting() {
        Map<String, String> stored = new HashMap<>();
        """
        share.auto.offset.reset=by_duration:pt1h
        share.isolation.level=READ_COMMITTED
        share.record.lock.duration.ms=12h
        share.delivery.count.limit=7
        errors.deadletterqueue.topic.name= dead
        errors.deadletterqueue.copy.record.enable=TRUE
        order=key
        retry.backoff.ms=1s
        retry.backoff.max.ms=2m
        schedule=timestamp
        share.partition.max.record.locks=9
        share.renew.acknowledge.enable=false
        share.heartbeat.interval.ms=600
        share.session.timeout.ms=700""".lines().map(line -> line.split("=", 2)).forEach(pair -> stored.put(pair[0], pair[1]));

        ShareSettings parsed = ShareSettingCatalogue.parse(stored);

        assertThat(parsed)
                .isEqualTo(new ShareSettings(
                        3_600_000,
                        true,
                        43_200_000,
                        7,
                        "dead",
                        true,
                        true,
                        1_000,
                        120_000,
                        true,
                        9,
                        false,
                        600,
                        700,
                        Map.of()));
        assertThat(ShareSettingCatalogue.parse(ShareSettingCatalogue.effective(stored)))
                .isEqualTo(parsed);
    }

    @Test
    void shouldLimitDeliveriesOfANativeGroupOnlyWhileItHasADeadLetterTopic() {
        Map<String, String> stored = new HashMap<>(ShareSettingCatalogue.nativeSettings(Map.of()));
        assertThat(ShareSettingCatalogue.parse(stored).deliveryLimit()).isZero();

        stored.put(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "dead");
        assertThat(ShareSettingCatalogue.parse(stored).deliveryLimit()).isEqualTo(5);

        stored.put(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "");
        assertThat(ShareSettingCatalogue.parse(stored).deliveryLimit()).isZero();
    }

    @Test
    void shouldRaiseAnUnsetMaximumBackoffButNotOneThatIsSet() {
        assertThat(ShareSettingCatalogue.parse(Map.of("retry.backoff.ms", "5m")).maxBackoffMillis())
                .isEqualTo(300_000);
        assertThat(ShareSettingCatalogue.parse(Map.of("retry.backoff.max.ms", "50"))
                        .backoffMillis())
                .isEqualTo(50);
        assertThatThrownBy(() -> ShareSettingCatalogue.nativeSettings(Map.of("retry.backoff.max.ms", "50")))
                .hasMessage("retry.backoff.ms (100) must not exceed retry.backoff.max.ms (50).");
    }

    @ParameterizedTest
    @CsvSource({
        "ordering, key, Unknown share group setting",
        "lock, 5m, thalweg queue describe",
        "order, partition, none or key",
        "share.record.lock.duration.ms, 13h, 100 to 43200000 milliseconds",
        "share.record.lock.duration.ms, -1, 100 to 43200000 milliseconds",
        "share.delivery.count.limit, 32768, from 0 to 32767",
        "share.partition.max.record.locks, 99999999999999999999, from 1 to 100000",
        "share.renew.acknowledge.enable, yes, true or false",
        "share.auto.offset.reset, none, 'earliest, latest'",
        "share.auto.offset.reset, by_duration:-PT1H, ISO 8601",
        "share.auto.offset.reset, by_duration:PT9999999999999999S, ISO 8601",
        "errors.deadletterqueue.topic.name, __coordinator, reserved",
        "errors.deadletterqueue.topic.name, a b, characters other than",
        "share.assignment.interval.ms, 1000, 'expected 0, because'",
        "share.heartbeat.interval.ms, 45s, must be below share.session.timeout.ms"
    })
    void shouldRejectAndExplain(String name, String value, String explanation) {
        assertThatThrownBy(() -> ShareSettingCatalogue.parse(Map.of(name, value)))
                .isInstanceOfSatisfying(
                        ShareException.class, e -> assertThat(e.error()).isEqualTo(ShareError.INVALID_SETTING))
                .hasMessageContaining(name)
                .hasMessageContaining(explanation);
    }

    @Test
    void shouldDocumentEverySetting() throws IOException {
        List<String> documented = Pattern.compile("(?m)^\\| `([a-z.]+)` \\|")
                .matcher(Files.readString(Path.of("../docs/queues.md")))
                .results()
                .map(found -> found.group(1))
                .sorted()
                .toList();

        assertThat(ShareSettingCatalogue.ALL).extracting(ShareSetting::name).isEqualTo(documented);
    }
}
