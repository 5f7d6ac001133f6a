global using Connect.BoardWeb.Features.Reactions;
