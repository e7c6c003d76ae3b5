package io.borough.impl.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.security.GeneralSecurityException;
import java.security.spec.ECPrivateKeySpec;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unusual and damaged keys. {@link CertificateFormsTest} reads real ones. */
@UnitTest
class TraditionalKeysTest {
  private static byte[] hex(String bytes) {
    return HexFormat.of().parseHex(bytes.replace(" ", ""));
  }

  /** Strict DER forbids both, but released versions accept such files. */
  @Test
  void aPaddedLengthAndBytesAfterTheKeyAreAccepted() throws GeneralSecurityException {
    ECPrivateKeySpec key =
        (ECPrivateKeySpec) TraditionalKeys.elliptic(hex("3082000f 020101 0401ff a007 06052b81040022 0a"));

    assertThat(key.getS()).isEqualTo(255);
    assertThat(key.getParams().getCurve().getField().getFieldSize()).isEqualTo(384);
  }

  @ParameterizedTest
  @CsvSource({"'', no DER sequence", "30, cut off", "3004 020101, cut off", "3084ffffffff, cut off",
      "30850000000001, too large", "3003 020100, version is not 1", "3006 020101 040107, no curve",
      "300a 020101 040107 a002 3000, no named curve", "300b 020101 040107 a003 06012b, curve is unknown"})
  void aDamagedKeyIsRefusedWithItsFault(String der, String fault) {
    assertThatThrownBy(() -> TraditionalKeys.elliptic(hex(der))).isInstanceOf(GeneralSecurityException.class)
        .hasMessageContaining(fault);
  }

  @Test
  void aKeyInPkcs8IsNotTakenForOneInPkcs1() {
    assertThatThrownBy(() -> TraditionalKeys.rsa(hex("3007 020100 3000 0400"))).hasMessage("the key has no modulus");
  }
}
