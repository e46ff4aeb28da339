/**
 * The mini-kubelet: runs rendered StatefulSets unchanged as processes in Linux namespaces, and takes them through the
 * steps of the pages under load. Start reading at {@code PodLifecycleIT}.
 */
@NullMarked
package io.thalweg.deploy.kubelet;

import org.jspecify.annotations.NullMarked;
