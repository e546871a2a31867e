<Project Sdk="Microsoft.NET.Sdk">
  <!-- With this file, add-data.sh builds the folder against a release, outside the repository. -->
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <Nullable>enable</Nullable>
    <ImplicitUsings>enable</ImplicitUsings>
    <InvariantGlobalization>true</InvariantGlobalization>
  </PropertyGroup>
  <ItemGroup>
    <ProjectReference Include="$(ReleaseSources)/src/RaftAkka.KeyValue/RaftAkka.KeyValue.csproj" />
    <Compile Remove="Since70fefb1/**" Condition="'$(ReleaseName)' == 'aed9852'" />
    <Compile Remove="Aed9852/**" Condition="'$(ReleaseName)' != 'aed9852'" />
  </ItemGroup>
</Project>
