/**
 * Workflows: a process of many steps as one Java method. Everything here uses only Borough's public API.
 */
package io.borough.workflows;
