/** The admin API's descriptions of consumer groups. */
@NullMarked
package io.thalweg.client.api.admin.group;

import org.jspecify.annotations.NullMarked;
