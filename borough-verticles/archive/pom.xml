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

  <artifactId>borough-archive</artifactId>
  <packaging>pom</packaging>
  <name>borough-archive</name>
  <description>Packs the distribution, the examples and a README into a .tar.gz, and tests the packages</description>

  <properties>
    <archive.phase>package</archive.phase>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Which native library of RocksDB is packed: host, all, or the end of one's name, such as linux-aarch64. -->
    <natives>host</natives>
  </properties>

  <!-- Test scope throughout: the first two only have to be built before this module. -->
  <dependencies>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-examples</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.borough</groupId>
      <artifactId>borough-vertx</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>archive</id>
            <phase>${archive.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${archive.skip}</skip>
              <target>
                <property name="checkout" value="${maven.multiModuleProjectDirectory}"/>
                <ant antfile="pack.xml"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>tests</id>
            <goals>
              <goal>testCompile</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- After the phase package, whose results the tests read. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>packages</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <forkCount>1</forkCount>
              <systemPropertyVariables>
                <borough.version>${project.version}</borough.version>
                <borough.natives>${natives}</borough.natives>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- This module is built after the demo has printed its result, which should stay the last output. -->
      <id>demo</id>
      <properties>
        <archive.phase>none</archive.phase>
      </properties>
    </profile>
    <profile>
      <id>archive</id>
      <properties>
        <archive.phase>package</archive.phase>
      </properties>
    </profile>
  </profiles>
</project>
