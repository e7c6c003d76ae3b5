/**
 * The certificates of a node: what it shows to others, and whom it believes.
 *
 * <p>{@link io.borough.impl.security.NodeCertificates} loads them from the files that the options name, follows changes
 * of these files, and provides what Vert.x and gRPC need for TLS. {@link io.borough.impl.security.CertificateIdentity}
 * says who the holder of a certificate is. {@link io.borough.impl.security.PemFile} and {@link
 * io.borough.impl.security.MemoryKeyStore} read the files, also for the command line. Any thread may use them.
 */
package io.borough.impl.security;
