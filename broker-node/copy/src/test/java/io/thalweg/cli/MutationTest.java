package io.thalweg.cli;

import io.thalweg.harness.Slow;
import io.thalweg.harness.mutant.MutantSuite;

/** The mutants of backups, mirrors and restores. */
@Slow
final class MutationTest extends MutantSuite {}
