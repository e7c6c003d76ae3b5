/** Tests of the target of backups. */
package io.borough.verticles.backup.store;
