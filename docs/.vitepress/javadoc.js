// Writes one Javadoc of the API and the test kit. Maven compiles what they import, and lists their libraries.
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, rmSync } from 'node:fs';
import { delimiter, dirname, join, sep } from 'node:path';
import { JAVADOC, ROOT } from './paths.js';

const MODULES = ['borough-vertx', 'borough-verticles/junit5', 'borough-verticles/cluster',
  'borough-verticles/workflows'];
const LIBRARIES = 'target/javadoc-classpath.txt';

/** @type {(program: string, ...words: string[]) => void} */
const run = (program, ...words) => execFileSync(program, words, { cwd: ROOT, stdio: 'inherit' });

// Maven finds the modules' test-jars in the build only after test-compile, even if that phase compiles nothing.
run('mvn', '-B', '-q', '-Pquick', '-pl', MODULES.join(), '-am', '-Dmaven.test.skip', `-Dmdep.outputFile=${LIBRARIES}`,
  '-Dmaven.compiler.useIncrementalCompilation=false', 'test-compile', 'dependency:build-classpath');

const sources = MODULES.map(module => join(ROOT, module, 'src/main/java'));
const packages = sources.flatMap(folder => readdirSync(folder, { recursive: true }))
  .filter(file => file.endsWith('package-info.java')).map(file => dirname(file).replaceAll(sep, '.'))
  .filter(name => !name.split('.').includes('impl'));

rmSync(JAVADOC, { recursive: true, force: true });
run(process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javadoc') : 'javadoc',
  '-d', JAVADOC, '-quiet', '-notimestamp', '-encoding', 'UTF-8', '-Xdoclint:all,-missing', '-Werror',
  '-doctitle', 'Borough API', '-windowtitle', 'Borough API', '-header', '<a href="{@docRoot}/../docs/">Manual</a>',
  '-classpath', MODULES.map(module => readFileSync(join(ROOT, module, LIBRARIES), 'utf8')).join(delimiter),
  '-sourcepath', sources.join(delimiter),
  ...packages);
