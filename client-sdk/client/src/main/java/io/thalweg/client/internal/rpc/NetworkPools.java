package io.thalweg.client.internal.rpc;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;

/** Limits the pools that grow with the CPUs, because a container without a CPU limit sees all CPUs of its host. */
final class NetworkPools {
    private static final int CPUS_PER_LOOP = 4;
    private static final int MAX_LOOPS = 4;
    private static final int MAX_ARENAS = 8;

    /** Chunks of 2 MiB with pages of 8 KiB, as in gRPC's own allocator. */
    private static final int MAX_ORDER = 8;

    /** Gives the clients and brokers of tests several loops on a small machine. */
    private static final String MIN_LOOPS_VARIABLE = "TEST_THALWEG_MIN_LOOPS";

    /** Shared by all clients, like gRPC's own allocator, which has two arenas per CPU. */
    private static final PooledByteBufAllocator ALLOCATOR =
            allocator(PooledByteBufAllocator.defaultNumHeapArena(), PooledByteBufAllocator.defaultNumDirectArena());

    private NetworkPools() {}

    /** Returns the number of event loops of one client. */
    static int loops(int cpus) {
        int minLoops = Integer.parseInt(System.getenv().getOrDefault(MIN_LOOPS_VARIABLE, "1"));
        return Math.min(MAX_LOOPS, Math.max(minLoops, cpus / CPUS_PER_LOOP));
    }

    /** Returns how many groups of event loops the clients share: together they have a loop for every two CPUs. */
    static int groups(int cpus) {
        return Math.max(1, cpus / 2 / loops(cpus));
    }

    /** Gives the channel an allocator with few arenas, unless the application configures the allocators itself. */
    static NettyChannelBuilder limitArenas(NettyChannelBuilder channel) {
        boolean configured = System.getProperties().stringPropertyNames().stream()
                .anyMatch(name -> name.contains("netty.allocator.") || name.endsWith("netty.useCustomAllocator"));
        return configured ? channel : channel.withOption(ChannelOption.ALLOCATOR, ALLOCATOR);
    }

    static PooledByteBufAllocator allocator(int heapArenas, int directArenas) {
        return new PooledByteBufAllocator(
                PooledByteBufAllocator.defaultPreferDirect(),
                Math.min(MAX_ARENAS, heapArenas),
                Math.min(MAX_ARENAS, directArenas),
                PooledByteBufAllocator.defaultPageSize(),
                MAX_ORDER,
                PooledByteBufAllocator.defaultSmallCacheSize(),
                PooledByteBufAllocator.defaultNormalCacheSize(),
                PooledByteBufAllocator.defaultUseCacheForAllThreads());
    }
}
