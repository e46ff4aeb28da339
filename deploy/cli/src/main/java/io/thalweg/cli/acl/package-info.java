/** The commands for rules, in the words of kafka-acls. */
@NullMarked
package io.thalweg.cli.acl;

import org.jspecify.annotations.NullMarked;
