/** Hash functions for tokens and for SCRAM passwords. Pure; for clients and brokers. */
@NullMarked
package io.thalweg.codec.hash;

import org.jspecify.annotations.NullMarked;
