/** The commands for the folder of a stopped node and for the files of a backup. Start at {@code VerifyCommand}. */
package io.borough.verticles.cli.offline;
