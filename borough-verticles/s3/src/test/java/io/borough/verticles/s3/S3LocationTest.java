package io.borough.verticles.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.store.BackupStore;
import io.borough.verticles.backup.store.BackupStores;
import java.net.URI;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The URIs of stores. No store of this class is asked for anything. */
@UnitTest
class S3LocationTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      s3://bucket                                   | s3://bucket
      s3://bucket/                                  | s3://bucket
      S3://my_bucket.1/a/b/                         | s3://my_bucket.1/a/b
      s3://bucket/a%20b+c?region=auto               | s3://bucket/a b+c
      s3://bucket/a?endpoint=http://127.0.0.1:9000  | s3://bucket/a
      """)
  void aStoreIsNamedByItsBucketAndPrefix(String uri, String name) {
    try (BackupStore store = BackupStores.open("backup.to", uri)) {
      assertThat(store).hasToString(name);
    }
  }

  @Test
  void theParametersMayBeEncodedAndAreOptional() {
    assertThat(S3Location.parse(URI.create("s3://abc/d?pathStyle=true&endpoint=https%3A%2F%2F127.0.0.1:9&region=r-1")))
        .isEqualTo(new S3Location("abc", "d/", "r-1", URI.create("https://127.0.0.1:9"), true));
    assertThat(S3Location.parse(URI.create("s3://abc"))).isEqualTo(new S3Location("abc", "", null, null, false));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      s3:///prefix                                  | names no bucket
      s3://id:hidden@bucket/a                       | no user or password
      s3://id:hidden/rest@bucket/a                  | the name of a bucket
      s3://127.0.0.1:9000/bucket                    | the parameter endpoint
      s3://bucket/a#hidden                          | no fragment
      s3://bucket/a//b                              | no segment that is empty
      s3://bucket/a/../b                            | no segment that is empty
      s3://bucket/a%0Ab                             | no control character
      s3://bucket/a?secretKey=hidden                | unknown parameter secretKey
      s3://bucket/a?hidden                          | unknown parameter
      s3://bucket/a?region                          | region has no value
      s3://bucket/a?region=                         | region must be
      s3://bucket/a?region=a&region=b               | region is given twice
      s3://bucket/a?pathStyle=yes                   | true or false
      s3://bucket/a?endpoint=127.0.0.1:9000         | endpoint must be a URL
      s3://bucket/a?endpoint=ftp://127.0.0.1        | endpoint must be a URL
      s3://bucket/a?endpoint=http://127.0.0.1:99999 | endpoint must be a URL
      s3://bucket/a?endpoint=http://u:hidden@host   | endpoint must be a URL
      s3://bucket/a?endpoint=http://hidden%20host   | endpoint must be a URL
      """)
  void aWrongUriIsRefusedWithItsReasonAndWithoutItsValues(String uri, String reason) {
    assertThatThrownBy(() -> BackupStores.open("backup.to", uri)).hasMessageContainingAll("backup.to: ", reason)
        .isInstanceOfSatisfying(BoroughException.class, failure -> {
          assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_OPTION);
          assertThat(Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause))
              .noneMatch(each -> each.toString().contains("hidden"));
        });
  }
}
