<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>borough-verticles</artifactId>
  <name>borough-verticles</name>
  <description>What a data node deploys: ring, Raft, storage, handlers and gateway</description>

  <properties>
    <module.name>io.borough.verticles</module.name>
    <javadoc.lint>none</javadoc.lint> <!-- this module has no API -->
    <jmh.folder>${project.build.directory}/jmh</jmh.folder>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-hazelcast</artifactId>
    </dependency>
    <dependency>
      <groupId>com.hazelcast</groupId>
      <artifactId>hazelcast</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-auth-jwt</artifactId>
      <exclusions>
        <!-- Its older vertx-core names Jackson 3, and Maven then drops the dependencies of an application's own. -->
        <exclusion>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Not used here: applications of earlier releases compile against it through this artifact. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-health-check</artifactId>
    </dependency>
    <!-- An application whose Vert.x has these metrics brings it. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-micrometer-metrics</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-thirdparty-misc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- The console's charts: two files, which the gateway serves. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- The test-jar of borough-vertx creates certificates with it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- What starts many applications that embed a node, and ends them. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-launcher-application</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Validates the OpenAPI documents, and the gateway's replies by them. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-openapi</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For src/jmh, which the second tier compiles and the profile jmh runs. -->
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-generator-annprocess</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>${tests.fewForks}</forkCount>
          <!-- -Dtest overrides this list, and so runs each class alone. -->
          <excludes>
            <exclude>**/*$*</exclude>
            <!-- SharedClusterTest runs these. -->
            <exclude>**/ChangeFeedsTest.java</exclude>
            <exclude>**/DeadlocksTest.java</exclude>
            <exclude>**/PartitionOperationsTest.java</exclude>
            <exclude>**/StreamsTest.java</exclude>
            <exclude>**/ThrowingCodeTest.java</exclude>
            <exclude>**/TurnsTest.java</exclude>
            <!-- SharedNodeTest runs these. -->
            <exclude>**/BlobClientTest.java</exclude>
            <exclude>**/BlobLifetimesTest.java</exclude>
            <exclude>**/BlobUploadsTest.java</exclude>
            <exclude>**/CachedValuesTest.java</exclude>
            <exclude>**/ChangedValuesTest.java</exclude>
            <exclude>**/CallDeadlinesTest.java</exclude>
            <exclude>**/CutListsTest.java</exclude>
            <exclude>**/DeclaredFeedsTest.java</exclude>
            <exclude>**/DeclaredStateTest.java</exclude>
            <exclude>**/TableKeysTest.java</exclude>
            <exclude>**/MessagesTest.java</exclude>
            <exclude>**/OpenApiFormsTest.java</exclude>
            <exclude>**/OpenApiTest.java</exclude>
            <exclude>**/OperationOrderTest.java</exclude>
            <exclude>**/OutboxListsTest.java</exclude>
            <exclude>**/PlainResultsTest.java</exclude>
            <exclude>**/RejectionsTest.java</exclude>
            <exclude>**/RequestIdsHttpTest.java</exclude>
            <exclude>**/RequiredFieldsTest.java</exclude>
            <exclude>**/RoundTripsTest.java</exclude>
            <exclude>**/ServiceInterfacesTest.java</exclude>
            <exclude>**/ServiceValuesTest.java</exclude>
            <exclude>**/TasksTest.java</exclude>
            <exclude>**/TimersTest.java</exclude>
            <exclude>**/TracedFailuresTest.java</exclude>
          </excludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <!-- For the JVMs that LibraryLogsTest starts. As dependencies they would be further providers of SLF4J. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>log-backends</id>
            <phase>process-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${otherLibraries.skip}</skip>
              <outputDirectory>${project.build.directory}/log-backends</outputDirectory>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem>
                  <groupId>ch.qos.logback</groupId>
                  <artifactId>logback-classic</artifactId>
                  <version>${logback.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>ch.qos.logback</groupId>
                  <artifactId>logback-core</artifactId>
                  <version>${logback.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.logging.log4j</groupId>
                  <artifactId>log4j-api</artifactId>
                  <version>${log4j.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.logging.log4j</groupId>
                  <artifactId>log4j-core</artifactId>
                  <version>${log4j.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.logging.log4j</groupId>
                  <artifactId>log4j-slf4j2-impl</artifactId>
                  <version>${log4j.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.slf4j</groupId>
                  <artifactId>slf4j-jdk14</artifactId>
                  <version>${slf4j.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Benchmarks are compiled in the second tier, so that they go on compiling; the profile jmh runs them. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>compile-benchmarks</id>
            <phase>test-compile</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${jmh.skipCompile}</skip>
              <target>
                <delete dir="${jmh.folder}"/>
                <mkdir dir="${jmh.folder}/classes"/>
                <mkdir dir="${jmh.folder}/sources"/>
                <javac srcdir="src/jmh/java" destdir="${jmh.folder}/classes" classpathref="maven.test.classpath"
                    release="${maven.compiler.release}" encoding="${project.build.sourceEncoding}" debug="true"
                    includeantruntime="false">
                  <!-- Not processing: it warns of annotations that are for others than the processor. -->
                  <compilerarg value="-Xlint:${compiler.lint},-processing"/>
                  <compilerarg value="-Werror"/>
                  <compilerarg value="-proc:full"/> <!-- for JMH's generator -->
                  <compilerarg value="-s"/>
                  <compilerarg value="${jmh.folder}/sources"/>
                </javac>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- See the profile of this name in the parent. -->
      <id>libraries</id>
      <activation>
        <property>
          <name>libraries</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-benchmarks</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs the benchmarks of src/jmh, once everything is packaged. -->
      <id>jmh</id>
      <properties>
        <jmh.skipCompile>false</jmh.skipCompile>
        <!-- For JMH's command line, such as: RocksStore -f 3 -prof gc -->
        <jmh.args/>
        <jmh.main>org.openjdk.jmh.Main -foe true</jmh.main>
        <jmh.flags>${borough.jvmFlags} ${jmh.logging}</jmh.flags>
        <jmh.logging>-Dorg.slf4j.simpleLogger.defaultLogLevel=error</jmh.logging>
        <jmh.classpath>${jmh.folder}/classes${path.separator}%classpath</jmh.classpath>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>benchmarks</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <commandlineArgs>${jmh.flags} -classpath ${jmh.classpath} ${jmh.main} ${jmh.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
