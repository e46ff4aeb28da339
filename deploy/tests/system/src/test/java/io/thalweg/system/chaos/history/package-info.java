/**
 * What clients did and saw while brokers failed, and the rules that such a history must keep. Pure: values in, findings
 * out.
 */
@NullMarked
package io.thalweg.system.chaos.history;

import org.jspecify.annotations.NullMarked;
