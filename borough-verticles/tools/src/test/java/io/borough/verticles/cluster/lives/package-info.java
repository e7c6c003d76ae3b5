/**
 * Sequences of lives of real nodes, chosen by chance: each begins, ends, loses or gets back its files, and every
 * acknowledged write must outlive it. {@code StepKind} lists what may happen, {@code LivesModel} says what must be true
 * after it, {@code LivingCluster} does it, and {@code LivesTest} runs and shortens sequences.
 */
package io.borough.verticles.cluster.lives;
