/** Tests of the store in S3, against a forked S3Proxy. They reach only the loopback interface. */
package io.borough.verticles.s3;
