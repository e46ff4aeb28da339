/** Whether Thalweg has become slower: this build against a release, measured in the same run. */
@NullMarked
package io.thalweg.benchmark.regression;

import org.jspecify.annotations.NullMarked;
