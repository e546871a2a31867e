<Project Sdk="Microsoft.NET.Sdk">
  <!-- The project file with which PackageTests builds this folder, outside the repository.
       The sources pass against release aed9852; all but OperatorTests.cs and TestKit.cs are its own, without one test of the
       order of mistakes in an error, and with a longer timeout for one status call. Do not adapt them to a change. -->
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <RaftAkkaLegacyNames>true</RaftAkkaLegacyNames>
    <!-- The build has downloaded these versions, so the test needs no network. -->
    <CentralPackageTransitivePinningEnabled>true</CentralPackageTransitivePinningEnabled>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="RaftAkka.Hosting;RaftAkka.KeyValue" VersionOverride="$(RaftAkkaVersion)" />
    <PackageReference Include="Akka.TestKit.Xunit2;Microsoft.Extensions.Hosting" />
    <PackageReference Include="Microsoft.NET.Test.Sdk;xunit;xunit.runner.visualstudio" />
  </ItemGroup>
</Project>
