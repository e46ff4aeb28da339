package io.thalweg.client.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NetworkPoolsTest {
    @Test
    void shouldLimitTheLoopsAndArenasOn64Cpus() {
        var arenas = NetworkPools.allocator(128, 128).metric();

        assertThat(NetworkPools.loops(1)).isPositive();
        assertThat(NetworkPools.loops(64)).isEqualTo(4);
        assertThat(NetworkPools.groups(1)).isEqualTo(1);
        assertThat(NetworkPools.groups(64)).isEqualTo(8);
        assertThat(arenas.numHeapArenas()).isEqualTo(8);
        assertThat(arenas.numDirectArenas()).isEqualTo(8);
    }
}
