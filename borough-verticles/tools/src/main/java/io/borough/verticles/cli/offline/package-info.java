/**
 * The commands for the folder of a stopped node and for the files of a backup. Start at {@code VerifyCommand}.
 *
 * <p>Thread: the command's, which blocks.
 */
package io.borough.verticles.cli.offline;
