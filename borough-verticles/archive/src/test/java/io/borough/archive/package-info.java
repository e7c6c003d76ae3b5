/** Tests of what the build has packaged: the {@code .tar.gz} and the BOM. They run after the phase {@code package}. */
package io.borough.archive;
