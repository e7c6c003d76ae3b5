package io.borough.verticles.cli.node;

import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;

/** Makes one certificate for all nodes of a temporary cluster that has the default name. Blocks on the disk. */
public final class TrialCertificate {
  private static final Duration VALID = Duration.ofDays(365);

  private TrialCertificate() {}

  /** Writes a new authority and its certificate for a host into a folder, and returns the options that name them. */
  public static SecurityOptions issue(Path folder, String host) throws IOException {
    try {
      CertificateAuthority.create(folder.resolve("authority"), BoroughOptions.DEFAULT_CLUSTER_NAME, VALID)
          .issue(new CertificateAuthority.Holder(true, "trial", List.of(host)), VALID, folder);
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate cannot be made: " + e.getMessage(), e);
    }
    SecurityOptions security = new SecurityOptions();
    NodeFlags.useCertificates(folder, security);
    return security;
  }
}
