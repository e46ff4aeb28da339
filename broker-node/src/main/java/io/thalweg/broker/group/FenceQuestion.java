package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.SplitGate.Fence;

/** Asks a parent's leader whether a consumer at this position has no record left below the fence. */
public record FenceQuestion(Fence fence, long position) {}
