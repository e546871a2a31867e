# An assembly also has the members that the compiler writes for each record, such as Equals. They have no comments.
apiRules:
  - exclude:
      hasAttribute:
        uid: System.Runtime.CompilerServices.CompilerGeneratedAttribute
      uidRegex: ^(?!.*\.(get|set|add|remove)_)   # The accessors of plain properties have that attribute, too.
