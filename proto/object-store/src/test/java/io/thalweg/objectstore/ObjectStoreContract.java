package io.thalweg.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What every store does. */
interface ObjectStoreContract {

    ObjectStore store();

    @Test
    default void shouldGiveBackWhatWasPutUntilItIsDeleted() {
        byte[] content = new byte[300_000];
        new Random(1).nextBytes(content);

        store().put("a/b/c.batches", content);
        store().put("ab/other", new byte[1]);

        assertThat(store().get("a/b/c.batches")).isEqualTo(content);
        assertThat(store().list("a/")).isEqualTo(Map.of("a/b/c.batches", 300_000L));
        store().delete("a/b/c.batches");
        assertThat(store().get("a/b/c.batches")).isNull();
        assertThat(store().list("a/")).isEmpty();
    }

    @Test
    default void shouldReadARangeUpToTheEndOfTheObject() {
        store().put("range", new byte[] {0, 1, 2, 3, 4});

        assertThat(store().get("range", 1, 2)).containsExactly(1, 2);
        assertThat(store().get("range", 0, 5)).hasSize(5);
        assertThat(store().get("range", 3, 9)).containsExactly(3, 4);
        assertThat(store().get("range", 7, 1)).isEmpty();
    }

    @Test
    default void shouldListInPagesAfterAnyKey() {
        ObjectStore store = store();
        List.of("p/1/a", "p/1/b", "p/10/a", "p/2/a", "q/a").forEach(key -> store.put(key, new byte[1]));

        assertThat(store.list("p/", "", 1)).containsOnlyKeys("p/1/a");
        assertThat(store.list("p/", "p/1/a", 2)).containsOnlyKeys("p/1/b", "p/10/a");
        assertThat(store.list("p/", "p/1/~", 9)).containsOnlyKeys("p/10/a", "p/2/a");
        assertThat(store.list("p/", "p/2/a", 9)).isEmpty();
    }

    @Test
    default void shouldDeleteSeveralObjectsOfWhichOneIsAbsent() {
        List.of("d/a", "d/b", "d/c").forEach(key -> store().put(key, new byte[1]));

        store().deleteAll(List.of("d/a", "d/absent", "d/c"), () -> {});

        assertThat(store().list("d/")).containsOnlyKeys("d/b");
    }

    @Test
    default void shouldTakeAbsenceForNoFailure() {
        store().delete("none/x");

        assertThat(store().get("none/x")).isNull();
        assertThat(store().get("none/x", 1, 1)).isNull();
        assertThat(store().list("none/")).isEmpty();
    }
}
