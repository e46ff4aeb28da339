/** The program that docs/tutorial.md explains and deploy/tutorial.sh runs. It uses only the public client API. */
@NullMarked
package io.thalweg.example.tutorial;

import org.jspecify.annotations.NullMarked;
