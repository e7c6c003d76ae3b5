/**
 * The messages of backups.
 *
 * <p>Threads: any.
 */
package io.borough.impl.message.backup;
