/**
 * What a run stores, and how a replay finds its stored steps. Nothing here is API.
 *
 * <p>Thread: that of the run, without I/O and without a clock.
 */
package io.borough.workflows.impl;
