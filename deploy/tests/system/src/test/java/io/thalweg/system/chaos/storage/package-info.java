/** The workload of the storage soak, and the checks of what the brokers retain of it. */
@NullMarked
package io.thalweg.system.chaos.storage;

import org.jspecify.annotations.NullMarked;
