/** The admin API, with its request and result types. */
@NullMarked
package io.thalweg.client.api.admin;

import org.jspecify.annotations.NullMarked;
