/** Other projects' schema registry clients, exchanging records with the SDK. */
@NullMarked
package io.thalweg.compatibility.registry;

import org.jspecify.annotations.NullMarked;
