package io.borough.verticles.cli.node;

import io.borough.options.SecurityOptions;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder of {@code --certificates}: as {@code borough ca issue} makes it, or a TLS Secret of Kubernetes. */
final class CertificateFolder {
  private static final String SECRET_CERTIFICATE = "tls.crt";

  private CertificateFolder() {}

  /** Sets the three paths. Links are not resolved, because Kubernetes renews a Secret by changing where they lead. */
  static void use(Path folder, SecurityOptions security) {
    boolean isSecret = Files.exists(folder.resolve(SECRET_CERTIFICATE))
        && !Files.exists(folder.resolve(CertificateAuthority.CERTIFICATE));
    security.setCertPath(folder.resolve(isSecret ? SECRET_CERTIFICATE : CertificateAuthority.CERTIFICATE).toString())
        .setKeyPath(folder.resolve(isSecret ? "tls.key" : CertificateAuthority.KEY).toString())
        .setTrustPath(folder.resolve(isSecret ? "ca.crt" : CertificateAuthority.TRUST).toString());
  }
}
