/** Auto-configuration of the client, the template and the listeners from an application's properties and beans. */
@NullMarked
package io.thalweg.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
