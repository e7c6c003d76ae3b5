/**
 * Keeps backups in S3, by the AWS SDK. Applications only put this module on the class path, and name a target such as
 * {@code s3://bucket/prefix}. Everything here blocks its caller; one more thread ends requests that have stalled.
 *
 * <p>Start reading at {@code S3Store}.
 */
package io.borough.verticles.s3;
