/** What the parts of the cluster toolkit have in common. No API: it may change with any version. */
package io.borough.cluster.impl;
