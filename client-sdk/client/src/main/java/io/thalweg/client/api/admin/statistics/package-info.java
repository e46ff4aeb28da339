/** Statistics for consoles and monitoring: broker disk usage and traffic, and consumer group lag. */
@NullMarked
package io.thalweg.client.api.admin.statistics;

import org.jspecify.annotations.NullMarked;
