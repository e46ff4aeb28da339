/** The wallet of docs/keys.md#keys-in-transactions. */
@NullMarked
package io.thalweg.example.wallet;

import org.jspecify.annotations.NullMarked;
