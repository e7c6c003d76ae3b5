<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.borough</groupId>
    <artifactId>borough-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- Only tests. A random run takes locks and restores backups, so it comes after the modules that have them. -->
  <artifactId>borough-simulation</artifactId>
  <name>borough-simulation</name>
  <description>Runs all features at random, under faults, on a simulated cluster</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <cyclonedx.skip>true</cyclonedx.skip>
    <gpg.skip>true</gpg.skip>
    <jar.skipIfEmpty>true</jar.skipIfEmpty>
    <!-- A search runs its seeds on all cores, in one JVM. -->
    <tests.forks>1</tests.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <scope>runtime</scope> <!-- so that the report of the coverage has its classes -->
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-cluster</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-workflows</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-verticles</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-tools</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- A run reads what its nodes log, and fails for an error there. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only for the order: beside a search, which takes all cores, the real nodes of the examples would starve. -->
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-examples</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>coverage</id>
      <properties>
        <tests.jvmFlags>${tests.compiler} -Dborough.strictInvariants=true -XX:+UseSerialGC -Xms1g @{coverage.agent}</tests.jvmFlags>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <executions>
              <execution>
                <id>agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <propertyName>coverage.agent</propertyName>
                  <includes>io.borough.verticles.*</includes>
                  <append>false</append>
                </configuration>
              </execution>
              <execution>
                <id>report</id>
                <phase>verify</phase>
                <goals>
                  <goal>report-aggregate</goal>
                </goals>
                <configuration>
                  <includeCurrentProject>true</includeCurrentProject>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
